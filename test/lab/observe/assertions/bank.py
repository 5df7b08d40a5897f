"""Usage: bank.py NAME. With the name 'good', it satisfies its assertions. Otherwise it violates one that has NAME."""
import sys
import time

from antithesis.assertions import always, always_greater_than, always_or_unreachable, reachable, sometimes, unreachable
from antithesis.lifecycle import send_event, setup_complete


def good():
    send_event("opened", {"accounts": 2})
    always_greater_than(2, 1, "balance is positive", {})
    sometimes(False, "a transfer is retried")
    sometimes(True, "a transfer is retried")
    sometimes(False, "a transfer is refused")
    reachable("the bank opens")
    time.sleep(2)
    setup_complete()


def never_called():
    always(True, "the audit balances")
    always_or_unreachable(True, "a refund is positive")
    unreachable("the vault is empty")


name = sys.argv[1]
if name == "good":
    good()
else:
    always(False, f"python {name}", {"balance": float("nan"), "password": "hunter2"})
if sys.argv[2:] == ["stay"]:
    time.sleep(3600)
