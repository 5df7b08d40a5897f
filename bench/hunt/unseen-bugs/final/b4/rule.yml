checks: ^the servers do not follow each other$
control: false
