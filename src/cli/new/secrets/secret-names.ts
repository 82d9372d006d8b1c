import { parseJson } from "../../../plan/util/index.ts";

const secretName =
  /pass(word|wd|phrase)?(?![a-z])|(^|_)(pwd?|salt)$|secret|token|credential|erlang_cookie|(^|_)(api|access|private|encryption|master|app|auth)?_?key$/i;
const noSecret =
  /_(file|path|url|uri|ttl|expir\w*|length|min|max|enabled|type|name|id|algorithm|host(name)?|issuer|audience)$|^allow_|public/i;
/** Switches, short numbers and paths are settings, regardless of the variable's name. */
const setting = /^(true|false|yes|no|on|off|\d{1,3}|\/.*)$/i;
/** A number or a duration under a name that goes on after the secret, such as `TOKEN_LIFETIME=15m`. */
const quantity = /(token|secret|password)_(?!\w*(key|secret|pass|token|salt))[a-z_]+=\d{1,9}(ms|[smhdw])?$/i;
/** Credentials that external services issue. */
const ofOthers = /api_?key|access_?key|client_?secret|smtp|mail|webhook|oauth|oidc|ldap|aws|s3|github|google/i;
/** Variables that set the initial passwords of known databases. */
const ofDatabase =
  /^(postgres|pg|sa_|mssql|mysql|mariadb|mongo|redis|valkey|rabbitmq|elastic|clickhouse|minio|neo4j|couchdb)/i;
const ofConnection =
  /(^|[_.])(db|pg|s3|aws|mq|es)|db([_.]|$)|database|datasource|jdbc|sql|postgres|maria|mongo|redis|valkey|cache|amqp|rabbit|broker|queue|minio|storage|elastic|access_?key/i;

export const isSecret = (name: string, value: string): boolean =>
  secretName.test(name) && !noSecret.test(name) && !setting.test(value) && !quantity.test(`${name}=${value}`);

/** Whether an unset variable is a password between the app's own services, and not a key of an external service. */
export const isOwnSecret = (name: string): boolean => isSecret(name, "") && !ofOthers.test(name);

/** Whether a variable has a user's login credentials. */
export const isLogin = (name: string): boolean =>
  /(admin|superuser|www_user|dashboard|login).*(pass|token)/i.test(name);

/** Whether a variable is for connecting to a database, a queue or a store. */
export const isOfConnection = (name: string): boolean => ofConnection.test(name);

export const isDatabaseVariable = (name: string): boolean => ofDatabase.test(name);

/** Whether a database does not start without this variable. */
export const isInitialPassword = (name: string): boolean =>
  /^(postgres|mysql_root|mariadb_root|mongo_initdb_root|rabbitmq_default|minio_root|elastic)_pass/i.test(name);

/** Whether a variable is MongoDB's password without its user. It starts with both or with neither. */
export const lacksUser = (name: string, values: Readonly<Record<string, string | null>>): boolean =>
  name === "MONGO_INITDB_ROOT_PASSWORD" && values["MONGO_INITDB_ROOT_USERNAME"] === "";

/** Marks a secret that is not generated yet, so that equal ones are recognized. */
export const markOf = (variable: string): string => `\u0001${variable}\u0001`;
export const isMark = (value: string): boolean => /^\u0001.*\u0001$/.test(value);

/** Removes the markers for which no secret was generated. */
export const withoutMarks = <T>(value: T): T =>
  parseJson(JSON.stringify(value).replace(/\\u0001\w*\\u0001/g, ""), "the stack") as T;
