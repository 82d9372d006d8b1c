/** The key that raises a service's Pod Security level, with the exception that a mandatory policy then needs. */
export const podSecurityAdvice = (level: "baseline" | "privileged", label: string): string =>
  `podSecurity: ${level}; in production, also add to quorum:policy.exceptions: { rule: restricted-security, object: "* */${label}", reason: it had this right in Compose }`;
