/** Incidents in which quorum's safeguards meet. They run on the fake cluster and on a real one. */
export const cases: Readonly<Record<string, string>> = {
  "a rollback and a new secret beside a worker that is down": "up web.v=2; break worker; rollback; secret second",
  "a failed change of the port": "up web.v=2 web.port=3000 web.fault=crash",
  "a rollback of a moved volume": "up web.mount=/storage; up web.mount=/uploads; rollback",
  "a new secret after a failed release": "up web.v=2 web.fault=500; secret second",
  "a hotfix and a new key beside a worker that is down":
    "up worker.mount=/storage; break worker; up web.v=2 worker.v=2; secret second; up web.v=3 worker.v=3; advice; repeat",
  "a stopped worker and a suspended schedule":
    "scale worker 0; job suspend nightly; secret second; up worker.v=2 worker.replicas=2 nightly.hour=4; scale worker reset; rollback 2",
  "maintenance mode": "up web.fault=503",
  "a bad release that is interrupted and repeated": "up web.fault=500 !rollout; repeat; recover",
  "a release that is rolled back, repeated and fixed":
    "up web.v=2 worker.v=2 web.fault=500; repeat; up web.fault=; rollback",
};

/** Other sequences that once broke a rule. */
export const regressions: Readonly<Record<string, string>> = {
  "a release that changes the port and answers with errors": "up web.port=3001 web.fault=500",
  "a rollback that keeps a database, beside a worker that stays down":
    "up worker.mount=/storage; up worker.v=2 db.v=1; break worker; rollback 2",
  "a rollback that keeps a database, and removes a service that it calls": "up api.v=1 db.calls=api; rollback",
  "an up after a mistyped secret that could not be undone": "secret mistyped !rollout; repeat; up",
  "a mistyped secret in an interrupted release":
    "secret mistyped !record; up db.v=1 web.mount=/storage !rollout; recover",
  "a secret that the automatic rollback cannot restore": "secret mistyped !rollout; up db.v=1; recover",
  "copies of policies after a rollback that fails":
    "up web.calls=db db.v=1; up db.port=3001 web.fault=crash; break db; recover",
  "a database that two failed releases have kept":
    "up db.fault=crash; up db.v= migrate.fault=crash; up web.fault=crash",
  "a mistyped secret after a failed release": "up web.fault=500; secret mistyped !change; recover",
  "a new secret after an interrupted release that crashes": "up web.fault=crash !rollout; secret second; advice",
};

/** Incidents that only the fake world can cause. */
export const withFakeFaults: Readonly<Record<string, string>> = {
  "a migration before pods that crash, and the restore of its dump":
    "up migrate.v=1 web.calls=db db.v=1; up migrate.v=2 worker.fault=crash; restore; up worker.fault=; up",
  "a database that loses its claim": "up migrate.v=1 web.calls=db db.v=1; lose; up; up web.v=2; lose; rollback; up",
  "a new key after edits by hand": "kubectl worker replicas; kubectl web DEBUG; secret second; up",
  "a release that fails after an edit by hand": "kubectl web DEBUG; up web.fault=500; secret second; recover",
  "two releases that fail after an edit by hand": "kubectl web DEBUG; up web.fault=crash; repeat; up web.fault=",
  "a new secret after an interrupted release has removed a file":
    "up web.file=a; rollback !change; secret third; advice; secret third",
  "pods that have started with the file of an interrupted release":
    "up web.file=a; up web.file=b !change; restart web; up web.file=a; up web.file=b; rollback !change; secret third; recover",
  "a rollback after a mistyped secret has reached a service that was down":
    "up web.mount=/storage api.fault=crash; break web; older secret mistyped; restart web; rollback; recover",
  "a stop of a service that was scaled by hand": "kubectl worker replicas; scale worker 0; scale worker reset",
  "a plan whose dry run meets the Job of another run":
    "up migrate.v=1 web.calls=db db.v=1; lose; kubectl web DEBUG; up web.rollback=false web.fault=crash ~change; lose; up migrate.v=1 <53",
  "a stop while a deployment is on its way": "scale worker 0; up worker.v=2 <80",
  "a hotfix while a new secret is on its way": "up web.v=2; secret second <80",
  "a rollback while a deployment is on its way": "up web.v=2; rollback; up web.v=3 <80",
  "a new secret that has begun before the first release": "secret second <63",
  "a corrected secret after a rollback, while a deployment is on its way":
    "up web.v=2; rollback; secret mistyped; secret second; up web.v=3 <28",
  "a new secret after a rollback and a failed release, while a deployment is on its way":
    "up web.v=2; rollback; up web.fault=crash; secret second; up web.fault= <28",
  "a new secret while the same old one is on its way": "secret third; secret mistyped; secret third <46; advice",
  "a hotfix while a rollback is on its way": "up web.v=2; up web.v=3; rollback <80",
  "a good release whose connection drops": "up web.v=2 ~rollout; secret second",
  "a bad release whose connection drops": "up web.fault=crash ~rollout",
  "a migration whose connection drops": "up web.v=2 migrate.v=1 ~change",
};
