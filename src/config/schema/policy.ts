import { z } from "zod";
import { ruleNames } from "../../plan/enums/index.ts";
import { choice, list, mapping, text } from "./shapes.ts";

const reason = text(
  "the reason for the exception, in at least 20 characters",
  "it reads the node's logs",
  /^.{20,}$/,
  500,
);

/** The Pulumi CLI converts a date without quotes to a time: midnight in UTC. */
const day = new RegExp(z.regexes.date.source.replace(/\$$/, "(T00:00:00Z)?$"));

const exception = mapping({
  rule: choice(ruleNames).describe("Name of the rule."),
  object: text(
    "an object, as in policy violations",
    "DaemonSet monitoring-agents/node-exporter",
    /^\S.*$/,
    400,
  ).describe("Kind and name, such as `DaemonSet monitoring-agents/node-exporter`, or a key; `*` is a wildcard."),
  field: text("a field, as in policy violations", "spec.template.spec.hostNetwork", /^\S.*$/, 400)
    .optional()
    .describe("Field of the violation; `*` is a wildcard. Default: all fields of the object."),
  reason: reason.describe("Reason for the exception."),
  until: text("a day", "2027-06-30", day).optional().describe("Last valid day, in UTC. Default: no expiry."),
});

/** Policy enforcement and exceptions. */
export const policySchema = mapping({
  enforcement: choice(["advisory", "mandatory"])
    .optional()
    .describe(
      "Whether violations stop `up` and fail `preview`, or are only reported. Default: mandatory for stacks whose name starts with prod, otherwise advisory.",
    ),
  mandatory: list(choice(ruleNames), "names of rules")
    .default([])
    .describe("Rules that are mandatory although the others are advisory."),
  exceptions: list(exception, "exceptions")
    .default([])
    .describe("Accepted violations, each with a reason. They are still reported."),
}).prefault({});
