// Addresses and prefixes as numbers, to see what lies in what.

/** `{bits, length, from, to}` of an address or a prefix of either family; null if the text is none. */
export function parse(text) {
  const [address, length, more] = text.trim().split("/");
  const value = address.includes(":") ? six(address) : four(address);
  if (value === null || more !== undefined) {
    return null;
  }
  const bits = address.includes(":") ? 128 : 32;
  if (length !== undefined && !(/^\d{1,3}$/.test(length) && Number(length) <= bits)) {
    return null;
  }
  const used = length === undefined ? bits : Number(length);
  const rest = BigInt(bits - used);
  const from = (value >> rest) << rest;
  return { bits, length: used, from, to: from + (1n << rest) - 1n };
}

/** The addresses that a pool owns: its range, or else its CIDR. */
export function owned(pool) {
  if (!pool.range) {
    return parse(pool.cidr);
  }
  const [first, last] = pool.range.split("-").map(parse);
  return { bits: first.bits, from: first.from, to: last.to };
}

/** Whether a has every address of b. */
export function contains(a, b) {
  return overlap(a, b) && a.from <= b.from && b.to <= a.to;
}

/** Whether they have an address in common. */
export function overlap(a, b) {
  return a !== null && b !== null && a.bits === b.bits && a.from <= b.to && b.from <= a.to;
}

function four(text) {
  const parts = text.split(".");
  if (parts.length !== 4 || !parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256)) {
    return null;
  }
  return parts.reduce((sum, part) => (sum << 8n) | BigInt(part), 0n);
}

function six(text) {
  const halves = text.split("::");
  if (halves.length > 2) {
    return null;
  }
  const [head, tail] = halves.map((half) => (half === "" ? [] : half.split(":")));
  const missing = 8 - head.length - (tail?.length ?? 0);
  if (tail ? missing < 1 : missing !== 0) {
    return null;
  }
  const groups = tail ? [...head, ...Array(missing).fill("0"), ...tail] : head;
  return groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))
    ? groups.reduce((sum, group) => (sum << 16n) | BigInt(`0x${group}`), 0n)
    : null;
}
