/**
 * The gRPC channel arguments for `host:port`. The library would send even a loopback connection through `https_proxy`,
 * unless `no_proxy` has the host in exactly that spelling.
 */
export function withoutProxyOnLoopback(address: string): Record<string, number> {
  const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?$/i.test(address);
  return isLoopback ? { 'grpc.enable_http_proxy': 0 } : {};
}
