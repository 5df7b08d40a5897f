checks: ^r3 has both routes$
control: true
