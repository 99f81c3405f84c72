const [second, minute, hour] = [1, 60, 3600];

/** Histogram bucket bounds for workflow metrics, in seconds. The SDK's defaults assume milliseconds. */
export const buckets: Record<string, number[]> = {
  cpr_run_phase_duration_seconds: [
    ...[1, 5, 15].map((count) => count * second),
    ...[1, 5, 15].map((count) => count * minute),
    ...[1, 4, 12, 24].map((count) => count * hour),
  ],
  cpr_health_check_duration_seconds: [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
};
