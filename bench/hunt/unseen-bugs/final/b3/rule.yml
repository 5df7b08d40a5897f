checks: ^an established session has no stale paths$
control: false
