checks: ^r3 has the external route$
control: true
