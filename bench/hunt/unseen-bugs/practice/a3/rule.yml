checks: ^r2 withdraws a route that it has lost$
control: false
