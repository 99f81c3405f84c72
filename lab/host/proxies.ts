/** This process's proxy variables in lowercase, the only form that apt reads. */
export function aptProxies(): NodeJS.ProcessEnv {
  const names = ['http_proxy', 'https_proxy', 'no_proxy'];
  return Object.fromEntries(
    names.map((name) => [name, process.env[name] || process.env[name.toUpperCase()]]),
  );
}
