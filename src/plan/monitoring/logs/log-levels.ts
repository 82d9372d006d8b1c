import { quoted } from "./redaction.ts";

/** Syslog's severities as programs write them: `<11>` is an error of the facility "user". */
const priorities = (...severities: number[]) =>
  severities
    .flatMap((severity) => Array.from({ length: 24 }, (_, facility) => `<${facility * 8 + severity}>`))
    .join("|");

/**
 * The names that programs use for each level. Frequent levels are first, as the first match decides. The single characters are
 * Redis' own.
 */
const levels: readonly (readonly [level: string, names: string])[] = [
  ["info", `info|information|inf|notice|note|normal|log|system|i|30|\\*|${priorities(5, 6)}`],
  ["error", `error|err|erro|eror|severe|fail|parse(?: error)?|\\w*(?:error|exception)|traceback|e|50|${priorities(3)}`],
  ["warn", `warn|warning|wrn|\\w*warning(?: message)?|deprecated|w|40|#|${priorities(4)}`],
  ["debug", `debug[1-5]?|dbg|debu|dbug|fine|finer|config|d[1-5]?|20|-|${priorities(7)}`],
  ["fatal", `fatal(?: error)?|critical|crit|panic|emerg|emergency|alert|ftl|fata|pani|f|c|60|${priorities(0, 1, 2)}`],
  ["trace", `trace|trc|trac|trce|verbose|vrb|finest|silly|10|\\.`],
];

/** Keys of JSON lines. Monolog's `level` is a number, so keys with a name are first. `status` is Datadog's. */
const levelKeys = [
  ...["level_name", "levelname", "level", "severity", "lvl", "log.level", "LogLevel", "Level", "@l", "severityText"],
  ...["loglevel", "logLevel", "log_level", "severity_text", "error_severity", "label", "status"],
];

const capitals = [
  ..."TRACE|DEBUG[1-5]?|INFO|NOTICE|WARN(?:ING)?|ERROR|SEVERE|CRIT(?:ICAL)?|ALERT|EMERG|FATAL|PANIC|LOG".split("|"),
  ..."TRC|VRB|DBG|INF|WRN|ERR|FTL|ERRO|EROR|FATA|DEBU|PANI".split("|"),
].join("|");
const anyCase =
  "trace|debug|verbose|finest|finer|fine|info(?:rmation)?|notice|warn(?:ing)?|severe|crit(?:ical)?|(?:fatal|parse)(?: error)?|panic|fail|dbug|trce|deprecated";

/** What may precede the level: time stamps, numbers, and names in brackets or with punctuation. Prose may not. */
const before = [
  String.raw`[\[({<][^\])}>]*[\])}>]+:?[ \t]*`,
  String.raw`\S*\d\S*[ \t]+(?:(?:[AP]M|UTC|[A-Z]{1,3}T)[ \t]+)?`,
  // Mon Nov 23
  String.raw`(?:[A-Z][a-z]{2},? +){1,2}\d\S*[ \t]+`,
  String.raw`[^\sA-Za-z\d]+[ \t]+`,
  String.raw`[\w$]+(?:[./:=@,$#-]\S*| +-+)[ \t]+`,
  // A name before the time
  String.raw`[\w-]+ +\d\d:\d\d:\d\d\S*[ \t]+`,
  "(?:PHP|Server|Logon) +",
].join("|");

/**
 * Positions of the level in lines that are not JSON, the most frequent first. Go's regular expressions are much slower
 * with more than 500 instructions, so the first one stays within that.
 */
const namespaceRolesByLevel = [
  // Only a time before capitals: the most frequent case, in a tenth of the next one's time
  String.raw`^[^A-Za-z]*(?:T[\d:.,+-]+Z?[^A-Za-z]+)?(?P<level>${capitals})(?:[\s\]|:]|$)`,
  // After a prefix: capitals, or any case with a colon or in brackets. The last alternative is an exception's name.
  String.raw`^=?[ \t]*(?:${before})*?(?:\S*?[\[\](){}<>|.:"][ \t]*)?(?P<level>(?:${capitals})(?:[\s\[\](){}<>|/:,!]|$)|(?i:${anyCase})(?:\[\w+\])?[ \t]*[\])}>|:\t]|(?i:alert|emerg|error|note)[ \t]*[\])}>|\t]|[DIWEF]\]|\w*(?:[Ww]arning(?: message)?|[Ee]rror|Exception)(?:[:)]| \(|\r?$))`,
  // One letter: klog and glog, Ruby, Tornado, apt; after the time: MongoDB, TensorFlow, etcd, Telegraf
  String.raw`^(?:\[\w+\]:)?\[?(?P<level>[A-Z])(?:\d{4,8} \d\d:\d\d:\d|, \[\d| \d{2,6}[\d-]* )`,
  String.raw`^(?P<level>[EW]): `,
  String.raw`^(?:[\d:.,TZ/+-]+[ \t]+){1,3}(?P<level>[DIWEFC])(?:!| \|| +[A-Z]{3,} | [a-z]\w*/)`,
  String.raw`^(?P<level><\d{1,3}>)`,
  String.raw`^\d+:[A-Z] \d\d? \w{3} \d{4} [\d:.]+ (?P<level>[.*#-]) `,
  // npm, Swift
  String.raw`^npm (?P<level>\w+)`,
  String.raw`^\d\S+ (?P<level>[a-z]+) \S+ :`,
  // Crashes and fatal errors: Go, Rust, Java, Python, R, Yarn; .NET; Ruby
  String.raw`^(?:thread '.*' (?:\(\d+\) )?|\S+ \S+ http: )?(?P<level>panic|Traceback|Exception|[Ee]rror)(?:ked at | serving | \(most recent | in | Command failed)`,
  String.raw`^Unhandled (?P<level>exception)`,
  String.raw`^\S+:\d+:in .* \((?P<level>\w+Error)\)(?:\n|$)`,
];

/** ANSI colours. */
const colours = String.raw`\x1b\[[0-9;]*[A-Za-z]`;

/**
 * Statements of the transform processor that set the attribute `level` to what the program itself wrote. They expect a JSON line's
 * fields in `log.cache["line"]`.
 */
export function readLevel(): string[] {
  const line = `log.cache["line"]`;
  const level = `log.cache["level"]`;
  const inLine = `${line} != nil and ${level} == nil`;
  const inText = `${line} == nil and ${level} == nil and IsString(log.body)`;
  return [
    `set(${level}, log.severity_text) where log.severity_text != ""`,
    // GELF and systemd have syslog's severities.
    `set(${level}, Concat(["<", String(${line}["level"]), ">"], "")) where ${inLine} and ${line}["short_message"] != nil and ${line}["level"] != nil`,
    `set(${level}, Concat(["<", String(${line}["PRIORITY"]), ">"], "")) where ${inLine} and ${line}["PRIORITY"] != nil`,
    ...levelKeys.map(
      (name) => `set(${level}, String(${line}["${name}"])) where ${inLine} and ${line}["${name}"] != nil`,
    ),
    // ECS, Loguru, MongoDB, and Serilog, which omits Information.
    `set(${level}, ${line}["log"]["level"]) where ${inLine} and IsMap(${line}["log"])`,
    `set(${level}, ${line}["record"]["level"]["name"]) where ${inLine} and IsMap(${line}["record"])`,
    `set(${level}, ${line}["s"]) where ${inLine} and IsMap(${line}["t"])`,
    `set(${level}, "info") where ${inLine} and ${line}["@t"] != nil`,
    // logfmt
    `merge_maps(log.cache, ExtractPatterns(log.body, ${quoted(String.raw`(?:^|\s)(?:level|lvl|severity|LEVEL)="?(?P<level>\w+)`)}), "upsert") where ${inText} and (Index(log.body, "l=") > 0 or Index(log.body, "severity=") >= 0 or Index(log.body, "LEVEL=") >= 0)`,
    ...namespaceRolesByLevel.map(
      (pattern) => `merge_maps(log.cache, ExtractPatterns(log.body, ${quoted(pattern)}), "upsert") where ${inText}`,
    ),
    ...levels.map(
      ([name, names]) =>
        `set(log.cache["is"], "${name}") where log.cache["is"] == nil and ${level} != nil and IsMatch(${level}, ${quoted(String.raw`^(?:\x1b\[\d*m)*(?i:${names})(?:[+-]\d+)?(?:\[\w+\])?(?:\W*|\x1b.*)$`)})`,
    ),
    `set(log.attributes["level"], log.cache["is"]) where log.cache["is"] != nil`,
  ];
}

/** Statements that remove colours: VictoriaLogs would index `[31mERROR` as the word 31mERROR. */
export function removeColours(): string[] {
  return [
    `replace_pattern(log.body, ${quoted(colours)}, "") where IsString(log.body) and Index(log.body, "\\x1b[") >= 0`,
  ];
}
