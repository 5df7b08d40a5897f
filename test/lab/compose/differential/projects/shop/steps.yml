failing: [flaky]
steps:
  - in: app
    run:
      identity; names db shop-database primary store sql db.shop_back web shop-web-2 app migrate debug;
      reverse db shop-web-1; reach db:7000 db:7001 shop-web-1:7000
  - {
      in: web-1,
      run: 'names db store app; reach 10.5.0.100:7000 172.18.0.1:8080; write /config/app.conf',
    }
  - { in: host, reach: [127.0.0.1/8080, 127.0.0.1/7000] }
  - { fault: kill, on: db, during: [{ in: app, run: 'names db; files /config' }] }
  - { in: app, run: 'reach db:7000' }
evidence:
  - 'migrate#1: file./shared/db = regular'
  - 'app#1: line./shared/schema:1 = migrated'
  - 'db#2: line./data/log:1'
  - 'flaky#3: starts'
  - 'in app: name.web = .*<web-1> \| .*<web-2>'
  - 'in app: name.db = unknown'
  - 'in web-1: reach.10.5.0.100:7000 = no answer'
  - 'in host: reach.127.0.0.1/8080 = <id of app> sees'
  - 'in app: line./config/app.conf:2'
