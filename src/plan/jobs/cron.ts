/**
 * Kubernetes' cron format, as parsed by `ParseStandard` of github.com/robfig/cron v3, which both the API server's
 * validation and the controller use. Other cron parsers (croner, cron-parser) accept more (seconds, `L`, `#`, 7 for
 * Sunday), and differ if both day fields have steps or when clocks change, so the format is parsed here.
 */
export type Schedule =
  | {
      readonly kind: "fields";
      readonly minutes: readonly number[];
      readonly hours: readonly number[];
      readonly days: ReadonlySet<number>;
      readonly months: ReadonlySet<number>;
      /** 0 is Sunday. */
      readonly weekdays: ReadonlySet<number>;
      /** Both day fields are restricted, and a match of either is enough. */
      readonly eitherDay: boolean;
    }
  | {
      /** An interval between runs, counted from the previous run. */
      readonly kind: "every";
      readonly seconds: number;
    };

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const monthNames = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const weekdayNames = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
const minute: Field = { name: "minute", min: 0, max: 59 };
const hour: Field = { name: "hour", min: 0, max: 23 };
const day: Field = { name: "day of the month", min: 1, max: 31 };
const month: Field = { name: "month", min: 1, max: 12, names: monthNames };
const weekday: Field = { name: "day of the week", min: 0, max: 6, names: weekdayNames };

const shorthands: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

/**
 * Parses a schedule in Kubernetes' format.
 *
 * @throws Error with the rule that the schedule violates, and the fix
 */
export function readSchedule(text: string): Schedule {
  if (/TZ/.test(text)) throw new Error("Kubernetes does not support time zones in a schedule; set timeZone instead");
  if (text.startsWith("@every ")) return { kind: "every", seconds: duration(text.slice("@every ".length)) };
  const fields = (text.startsWith("@") ? shorthand(text) : text).split(/\s+/).filter((part) => part !== "");
  const [minutes, hours, days, months, weekdays] = fields;
  if (
    fields.length !== 5 ||
    minutes === undefined ||
    hours === undefined ||
    days === undefined ||
    months === undefined ||
    weekdays === undefined
  ) {
    // Other tools have a leading field for seconds, and some a trailing one for years.
    const written = fields.length > 5 ? fields.slice(1, 6).join(" ").replaceAll("?", "*") : "*/5 * * * *";
    throw new Error(
      `it has ${fields.length} fields, and must have 5: minute, hour, day of the month, month, day of the week; write ${written}`,
    );
  }
  const dayField = readField(days, day);
  const weekdayField = readField(weekdays, weekday);
  return {
    kind: "fields",
    minutes: sorted(readField(minutes, minute).values),
    hours: sorted(readField(hours, hour).values),
    days: dayField.values,
    months: readField(months, month).values,
    weekdays: weekdayField.values,
    eitherDay: !dayField.star && !weekdayField.star,
  };
}

function shorthand(text: string): string {
  const fields = shorthands[text];
  if (fields !== undefined) return fields;
  throw new Error(
    `it must be five fields, @every with a duration, or one of ${Object.keys(shorthands).join(", ")}; use one of these forms`,
  );
}

interface Values {
  readonly values: ReadonlySet<number>;
  /** Unrestricted. As in robfig/cron, `*` with a step is a restriction. */
  readonly star: boolean;
}

function readField(text: string, field: Field): Values {
  const parts = text.split(",").filter((part) => part !== "");
  if (parts.length === 0) throw new Error(`its ${field.name} is empty, so it would never run; write * for each`);
  const ranges = parts.map((part) => readRange(part, field));
  return {
    values: new Set(ranges.flatMap(({ first, last, step }) => stepped(first, last, step))),
    star: ranges.some(({ star }) => star),
  };
}

function readRange(text: string, field: Field) {
  const { name, min, max } = field;
  const match = /^(?<range>\*|\?|(?<first>\w+)(?:-(?<last>\w+))?)(?:\/(?<step>\d+))?$/.exec(text);
  const groups = match?.groups;
  if (groups === undefined) {
    throw new Error(
      `its ${name} ${text} must be *, a value, a range such as 1-5, or one of these with a step, such as */5; correct it`,
    );
  }
  const step = groups["step"] === undefined ? 1 : Number(groups["step"]);
  if (step === 0) throw new Error(`the step of its ${name} ${text} must be at least 1; correct it`);
  if (groups["first"] === undefined) return { first: min, last: max, step, star: step === 1 };
  const first = readValue(groups["first"], field);
  const open = groups["step"] === undefined ? first : max;
  const last = groups["last"] === undefined ? open : readValue(groups["last"], field);
  if (first > last) {
    throw new Error(`its ${name} ${text} must be ascending; write it as ${first}-${max},${min}-${last}`);
  }
  return { first, last, step, star: false };
}

function readValue(text: string, { name, min, max, names }: Field): number {
  const named = names?.indexOf(text.toLowerCase()) ?? -1;
  const value = named >= 0 ? named + min : /^\d+$/.test(text) ? Number(text) : undefined;
  if (value !== undefined && value >= min && value <= max) return value;
  const sunday = name === weekday.name && value === 7 ? "; Sunday is 0" : "; set it to one of them";
  const words = names === undefined ? "" : ` or one of ${names.join(", ")}`;
  throw new Error(`its ${name} ${text} must be from ${min} to ${max}${words}${sunday}`);
}

function stepped(first: number, last: number, step: number): number[] {
  return Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, index) => first + index * step);
}

const sorted = (values: ReadonlySet<number>) => [...values].sort((a, b) => a - b);

const unitSeconds: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1 };

/** A Go duration in whole hours, minutes and seconds; smaller units would be rounded up to a second. */
function duration(text: string): number {
  const parts = [...text.matchAll(/(\d+)([hms])/g)];
  const seconds = parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (unitSeconds[unit] ?? 0), 0);
  if (parts.map(([part]) => part).join("") !== text || seconds < 1) {
    throw new Error("@every must have a duration of hours, minutes and seconds after it; write it as @every 1h30m");
  }
  return seconds;
}
