/** Incidents in which quorum's safeguards meet. They run on the fake cluster and on a real one. */
export const cases: Readonly<Record<string, string>> = {
  "a rollback and a new secret beside a worker that is down": "up web.v=2; break worker; rollback; secret second",
  "a failed change of the port": "up web.v=2 web.port=3000 web.fault=crash",
  "a rollback of a moved volume": "up web.mount=/storage; up web.mount=/uploads; rollback",
  "a new secret after a failed release": "up web.v=2 web.fault=500; secret second",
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
};

/** Incidents that only the fake world can cause. */
export const withFakeFaults: Readonly<Record<string, string>> = {
  "a hotfix while a new secret is on its way": "up web.v=2; secret second <80",
  "a rollback while a deployment is on its way": "up web.v=2; rollback; up web.v=3 <80",
  "a hotfix while a rollback is on its way": "up web.v=2; up web.v=3; rollback <80",
  "a good release whose connection drops": "up web.v=2 ~rollout; secret second",
  "a bad release whose connection drops": "up web.fault=crash ~rollout",
  "a migration whose connection drops": "up web.v=2 migrate.v=1 ~change",
};
