/** Path at which this page's server forwards queries to Prometheus. */
export const prometheusUrl = `${import.meta.env.BASE_URL}prometheus`;
