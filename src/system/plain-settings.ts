import { attempt } from "../plan/util/index.ts";

/** @see https://docs.docker.com/compose/how-tos/environment-variables/envvars/ */
const composeVariable =
  /^COMPOSE_(PROJECT_NAME|FILE|PROFILES|CONVERT_WINDOWS_PATHS|PATH_SEPARATOR|(IGNORE|REMOVE)_ORPHANS|PARALLEL_LIMIT|ANSI|STATUS_STDOUT|ENV_FILES|DISABLE_ENV_FILE|MENU|EXPERIMENTAL|PROGRESS)$/;
const modeVariable = /(^|_)(ENV|ENVIRONMENT|MODE)$/i;
const productionMode = /^prod(uction)?$/i;
const otherMode = /^(dev|development|local|test|testing|staging|debug|release)$/i;
const logLevel = /^(trace|debug|info|notice|warn|warning|error|critical|fatal)$/i;
const locale = /^([a-z]{2}([_-][a-z]{2,4})?|C|POSIX)(\.UTF-?8)?$/i;
/** Users and databases that the images of databases create by default. */
const defaultNames = ["postgres", "root"];

/**
 * Whether a variable is a well-known setting, and so no secret. A name alone does not show that: `COMPOSE_TOKEN` and `SMTP_USER` can hold
 * keys, so the value must be one that such a setting has.
 *
 * @param appNames the names of the app and of its services
 */
export function isKnownSetting(name: string, value: string, appNames: readonly string[]): boolean {
  return (
    suitsProduction(name, value, appNames) ||
    /^(true|false)$/i.test(value) ||
    (modeVariable.test(name) && otherMode.test(value)) ||
    (/(^|_|LOG)LEVEL$/i.test(name) && logLevel.test(value))
  );
}

/** Whether a variable is a well-known setting whose value is not one for development. */
export function suitsProduction(name: string, value: string, appNames: readonly string[]): boolean {
  if (modeVariable.test(name)) return productionMode.test(value);
  if (/(^|_)(TZ|TIME_?ZONE)$/i.test(name)) return isTimeZone(value);
  if (/(^|_)(LANG|LANGUAGE(_CODE)?|LOCALE|LC_ALL)$/i.test(name)) return locale.test(value);
  if (composeVariable.test(name)) return true;
  const isName = /(^|_|^PG)(USER(NAME)?|DB|DATABASE|NAME)$/i.test(name);
  return isName && [...appNames, ...defaultNames].some((appName) => baseName(appName) === baseName(value));
}

const isTimeZone = (timeZone: string): boolean => attempt(() => Intl.DateTimeFormat("en", { timeZone })) !== undefined;

/** `my_shop_db_user` and `My-Shop` have the same base name. */
const baseName = (name: string): string =>
  name
    .toLowerCase()
    .replace(/([_-](db|user))+$/, "")
    .replace(/[ _-]/g, "");

const settingNames = [
  /(^|_)(ENV|ENVIRONMENT|MODE|TZ|TIME_?ZONE|LANG|LANGUAGE(_CODE)?|LOCALE|LC_ALL|REGION|DEBUG|ENABLED|DISABLED)$/i,
  /(^|_|LOG)LEVEL$/i,
  /(^|_|^PG)(HOST(NAME)?|PORT|DB|DATABASE|SCHEMA)$/i,
  /(^|_)(DB|DATABASE|POSTGRES(QL)?|PG|MYSQL|MARIADB|MONGO(DB)?|ROOT)_?(NAME|USER(NAME)?)$/i,
  /^((APP|PROJECT|SERVICE|SITE)_NAME|(USE|ENABLE|DISABLE)_\w+)$/i,
  composeVariable,
];

/** Whether a variable is a plain setting by its name alone, so that a mask of its value would only garble a log, and reveal that value. */
export const isSettingName = (name: string): boolean =>
  settingNames.some((pattern) => pattern.test(name)) && !/PASS|PWD|SECRET|TOKEN|KEY|CREDENTIAL/i.test(name);
