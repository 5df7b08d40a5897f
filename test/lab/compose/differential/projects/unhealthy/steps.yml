steps: [{ in: app, run: identity }]
evidence: ['project: is up = false', 'db#1: hostname']
