import { readSchedule, type Schedule } from "./cron.ts";

const second = 1000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;
/** Clock changes only happen at multiples of this, and all UTC offsets are multiples of it. */
const minShift = 15 * minute;

/** Number of years to search for the next run. */
const searchYears = 12;
/**
 * Number of years to search for the largest gap: after that, each date falls on the same weekday again, including leap
 * days.
 */
const gapYears = 28;
/** Start of the years in which the largest interval is searched. Fixed, so that the result does not change from day to day. */
const gapsFrom = Date.UTC(2025, 0, 1);

/** Names without a region that the IANA database has. ICU, and so Intl, knows others that Kubernetes does not, such as PST. */
const plainZones = new Set(
  "UTC UCT GMT GMT0 Greenwich Universal Zulu CET EET MET WET EST MST HST Cuba Egypt Eire GB Hongkong Iceland Iran Israel Jamaica Japan Kwajalein Libya NZ Navajo PRC Poland Portugal ROC ROK Singapore Turkey".split(
    " ",
  ),
);

/** The problem with a time zone, if any: the rule, and after a semicolon the fix. */
export function timeZoneProblem(zone: string): string | undefined {
  const fix = "set it to a name of the IANA database, for example Europe/Berlin or Etc/UTC";
  if (!zone.includes("/") && !plainZones.has(zone)) return `this time zone is unknown to Kubernetes; ${fix}`;
  try {
    const known = new Intl.DateTimeFormat("en-US", { timeZone: zone }).resolvedOptions().timeZone;
    if (known !== zone && known.toLowerCase() === zone.toLowerCase())
      return `names are case-sensitive; set it to ${known}`;
  } catch {
    return `this time zone is unknown to Kubernetes; ${fix}`;
  }
  const written = !zone.startsWith("SystemV/") && zone.split("/").every((part) => /^[A-Z]/.test(part));
  return written ? undefined : `names are case-sensitive, and Java's aliases are unknown to Kubernetes; ${fix}`;
}

/**
 * The problem with a schedule, if any: the rule, and after a semicolon the fix.
 *
 * @param zone a valid time zone
 */
export function scheduleProblem(text: string, zone: string): string | undefined {
  try {
    const [run] = nextRuns(text, zone, new Date(gapsFrom), 1);
    return run === undefined
      ? "that day does not exist, so it would never run; set days that exist in its months"
      : undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/**
 * The next runs after an instant. As in Kubernetes, a wall-clock time that a clock change skips has no run, and one
 * that repeats has two.
 *
 * @param from for `@every`, the run before the first
 */
export function nextRuns(text: string, zone: string, from: Date, count: number): Date[] {
  const schedule = readSchedule(text);
  const after = Math.floor(from.getTime() / second) * second;
  if (schedule.kind === "every") {
    return Array.from({ length: count }, (_, index) => new Date(after + (index + 1) * schedule.seconds * second));
  }
  const clock = Clock.of(zone);
  const times = timesOf(schedule);
  const runs: Date[] = [];
  const today = Math.floor((after + clock.offset(after)) / day) * day;
  for (const wall of runDays(schedule, today, searchYears)) {
    for (const instant of clock.instantsOf(times, wall)) {
      if (instant <= after) continue;
      runs.push(new Date(instant));
      if (runs.length === count) return runs;
    }
  }
  return runs;
}

/** The keys of a schedule and of its time zone, as a warning names them. */
export interface ScheduleKeys {
  readonly schedule: string;
  readonly timeZone: string;
}

/**
 * A warning with the next runs that a clock change skips, and with those that it repeats. A schedule for every hour gets none, as its
 * runs keep their intervals.
 */
export function clockChangeWarnings(keys: ScheduleKeys, text: string, zone: string, now = new Date()): string[] {
  const schedule = readSchedule(text);
  if (schedule.kind === "every" || schedule.hours.length === 24) return [];
  const clock = Clock.of(zone);
  const found = new Map<string, string>();
  for (const wall of runDays(
    schedule,
    Math.floor((now.getTime() + clock.offset(now.getTime())) / day) * day,
    searchYears,
  )) {
    if (!clock.changesAround(wall)) continue;
    for (const [verb, instants] of Object.entries({ skips: 0, repeats: 2 })) {
      const [first, ...others] = timesOf(schedule)
        .filter((time) => clock.instantsOf([time], wall).length === instants)
        .map((time) => showRun(new Date(wall + time), "Etc/UTC"));
      if (first === undefined || found.has(verb)) continue;
      const last = others.at(-1)?.slice(-"00:00".length);
      found.set(verb, `${verb} its ${last === undefined ? `run at ${first}` : `runs from ${first} to ${last}`}`);
    }
    if (found.size === 2) break;
  }
  if (found.size === 0) return [];
  return [
    `${keys.schedule} is "${text}", but a change of the clocks in ${zone} ${[...found.values()].join(" and ")}; choose another hour, or set ${keys.timeZone} to Etc/UTC`,
  ];
}

/**
 * Cache by schedule and time zone: many callers need the same result, and each computation iterates over years of days.
 */
const knownGaps = new Map<string, number | undefined>();

/** Maximum seconds between the starts of two runs, including clock changes. @throws if it never runs */
export function largestGapSeconds(text: string, zone: string): number {
  const key = `${zone} ${text}`;
  if (!knownGaps.has(key)) knownGaps.set(key, gapSeconds(readSchedule(text), zone));
  const gap = knownGaps.get(key);
  if (gap === undefined) throw new Error(`the schedule ${text} never runs`);
  return gap;
}

/** An instant as wall-clock time in its time zone: `2026-11-23 02:17`. */
export function showRun(run: Date, zone: string): string {
  const wall = new Date(run.getTime() + Clock.of(zone).offset(run.getTime()));
  return wall.toISOString().slice(0, 16).replace("T", " ");
}

function gapSeconds(schedule: Schedule, zone: string): number | undefined {
  if (schedule.kind === "every") return schedule.seconds;
  const clock = Clock.of(zone);
  const times = timesOf(schedule);
  const within = largestStep(times);
  let gap = 0;
  let first: number | undefined;
  let last: number | undefined;
  for (const wall of runDays(schedule, gapsFrom, gapYears)) {
    const changes = clock.changesAround(wall);
    const instants = changes ? clock.instantsOf(times, wall) : clock.instantsOf([times[0] ?? 0], wall);
    for (const instant of instants) {
      first ??= instant;
      gap = Math.max(gap, instant - (last ?? instant));
      last = instant;
    }
    if (changes) continue;
    // On a day without a clock change the intervals follow from the fields, and the last run ends the day.
    gap = Math.max(gap, within);
    last = (instants[0] ?? 0) + (times.at(-1) ?? 0) - (times[0] ?? 0);
  }
  if (first === undefined || last === undefined) return undefined;
  // The first run of these years represents the first one after them: days repeat, apart from clock changes.
  return Math.max(gap, first + gapYears * 365.25 * day - last) / second;
}

/** The days on which a schedule runs, for a number of years from a start day. */
function* runDays(schedule: Fields, from: number, years: number): Generator<number> {
  const end = from + years * 365.25 * day;
  for (let wall = from; wall < end; wall += day) if (matchesDay(schedule, wall)) yield wall;
}

function largestStep(times: readonly number[]): number {
  return Math.max(0, ...times.slice(1).map((time, index) => time - (times[index] ?? 0)));
}

type Fields = Extract<Schedule, { kind: "fields" }>;

/** A day's times, counted from its midnight. */
function timesOf({ hours, minutes }: Fields): number[] {
  return hours.flatMap((each) => minutes.map((item) => each * hour + item * minute));
}

function matchesDay({ days, months, weekdays, eitherDay }: Fields, wall: number): boolean {
  const date = new Date(wall);
  if (!months.has(date.getUTCMonth() + 1)) return false;
  const byMonth = days.has(date.getUTCDate());
  const byWeek = weekdays.has(date.getUTCDay());
  return eitherDay ? byMonth || byWeek : byMonth && byWeek;
}

/**
 * The wall clock of a time zone. A wall-clock time is represented by the instant at which UTC shows the same time; its
 * days start at whole multiples of a day.
 */
class Clock {
  static readonly #known = new Map<string, Clock>();
  readonly #format: Intl.DateTimeFormat;
  readonly #isUtc: boolean;
  readonly #offsets = new Map<number, number>();

  /** One instance for each zone, so that its cached offsets are reused. */
  static of(zone: string): Clock {
    const clock = this.#known.get(zone) ?? new Clock(zone);
    this.#known.set(zone, clock);
    return clock;
  }

  private constructor(zone: string) {
    this.#format = new Intl.DateTimeFormat("en-US", {
      timeZone: zone,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
    this.#isUtc = this.#format.resolvedOptions().timeZone === "UTC";
  }

  /** UTC offset at an instant, in milliseconds. */
  offset(instant: number): number {
    if (this.#isUtc) return 0;
    const at = Math.floor(instant / minShift) * minShift;
    const known = this.#offsets.get(at);
    if (known !== undefined) return known;
    const parts = this.#format.format(at).split(/\D+/).map(Number);
    const [months = 0, days = 0, years = 0, hours = 0, minutes = 0, seconds = 0] = parts;
    const offset = Date.UTC(years, months - 1, days, hours, minutes, seconds) - at;
    this.#offsets.set(at, offset);
    return offset;
  }

  /** Whether clocks are changed within the day before, on or after a day. */
  changesAround(wall: number): boolean {
    return this.offset(wall - day) !== this.offset(wall + 2 * day);
  }

  /** The instants of a day's times, in order. */
  instantsOf(times: readonly number[], wall: number): number[] {
    const before = this.offset(wall - day);
    const shown = times.map((time) => wall + time);
    if (!this.changesAround(wall)) return shown.map((time) => time - before);
    const after = this.offset(wall + 2 * day);
    const found = shown.flatMap((time) => [time - before, time - after].filter((at) => at + this.offset(at) === time));
    return [...new Set(found)].sort((a, b) => a - b);
  }
}
