/**
 * etcd IDs are unsigned 64-bit numbers. As JavaScript numbers they lose precision and two members could compare equal,
 * so IDs are always strings: lowercase hexadecimal without leading zeros.
 */
export function memberId(written: string, base: 'decimal' | 'hex'): string | undefined {
  const digits = base === 'decimal' ? /^\d{1,20}$/ : /^(0x)?[0-9a-f]{1,16}$/i;
  if (!digits.test(written)) return undefined;
  const value = BigInt(base === 'decimal' ? written : `0x${written.replace(/^0x/i, '')}`);
  return value > 0xffff_ffff_ffff_ffffn ? undefined : value.toString(16);
}

/** etcd uses zero for "no leader" and "no member". */
export function isMemberId(id: string): boolean {
  return /^[1-9a-f][0-9a-f]{0,15}$/.test(id);
}

/** The form that etcd's JSON gateway and the node scripts use. */
export function decimalId(hexadecimal: string): string {
  return BigInt(`0x${hexadecimal}`).toString();
}
