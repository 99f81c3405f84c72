import { hash } from 'node:crypto';

/** Caches a pure function of a long text. The cache is emptied when it is full. Callers must not modify a result. */
export function memoize<T>(compute: (text: string) => T, maxEntries: number): (text: string) => T {
  const results = new Map<string, T>();
  return (text) => {
    const key = hash('sha256', text, 'base64');
    if (results.has(key)) return results.get(key) as T;
    if (results.size >= maxEntries) results.clear();
    const result = compute(text);
    results.set(key, result);
    return result;
  };
}
