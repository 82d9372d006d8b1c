/** Limit of each wait for a condition in tests without a cluster. It only ends a test that hangs: no machine is too slow for it. */
export const hangMillis = 600_000;
