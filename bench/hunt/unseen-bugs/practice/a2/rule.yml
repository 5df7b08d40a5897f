checks: ^r1 is master$
control: true
