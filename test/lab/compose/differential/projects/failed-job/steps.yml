steps: [{ in: app, run: identity }]
evidence: ['project: is up = false', 'job#1: fails']
