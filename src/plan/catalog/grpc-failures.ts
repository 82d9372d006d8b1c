/**
 * gRPC status codes that indicate a server error, not a client error: UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED,
 * INTERNAL, UNAVAILABLE and DATA_LOSS. The HTTP status is 200 for each of them.
 *
 * @see https://opentelemetry.io/docs/specs/semconv/rpc/grpc/
 */
export const grpcFailures = [2, 4, 12, 13, 14, 15] as const;
