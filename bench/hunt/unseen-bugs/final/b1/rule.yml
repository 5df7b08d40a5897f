checks: ^r2 withdraws the aggregate without r1$
control: false
