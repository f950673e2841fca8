// Numbers and times as people read them.

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const TENTHS = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const SHORT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const CLOCK = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const DAY = new Intl.DateTimeFormat("en-GB", {
  day: "numeric", month: "short", year: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit",
});
const FULL_BELOW = 0.9995;

export function whole(number) {
  return WHOLE.format(number);
}

/** Millions and more in three digits. */
export function size(number) {
  return number < 1e6 ? WHOLE.format(number) : SHORT.format(number);
}

export function rate(number) {
  const far = Math.abs(number);
  return far >= 1e5 ? SHORT.format(number) : far >= 10 ? WHOLE.format(number) : TENTHS.format(number);
}

/** What is not quite full is not 100 %, and what is not quite empty not 0 %. */
export function percent(share) {
  if (share > 0 && share < 0.001) {
    return "< 0.1 %";
  }
  if (share >= FULL_BELOW && share < 1) {
    return "> 99.9 %";
  }
  return `${TENTHS.format(share * 100)} %`;
}

/** A length of time in one unit, or in two where one says too little. */
export function span(seconds) {
  const units = [["day", 86400], ["h", 3600], ["min", 60], ["s", 1]];
  if (seconds >= 90 * 86400) {
    return seconds >= 730 * 86400 ? `${WHOLE.format(seconds / 31557600)} years` : `${WHOLE.format(seconds / 2629800)} months`;
  }
  const at = Math.max(0, units.findIndex(([, length]) => seconds >= length));
  const [name, length] = seconds < 1 ? units[3] : units[at];
  const count = Math.floor(seconds / length);
  const rest = units[at + 1];
  const more = rest && count < 3 ? Math.floor((seconds - count * length) / rest[1]) : 0;
  const first = `${count} ${name}${name === "day" && count !== 1 ? "s" : ""}`;
  return more > 0 && seconds >= 1 ? `${first} ${more} ${rest[0]}` : first;
}

/** The time of today, else with the day. */
export function moment(date) {
  return date.toDateString() === new Date().toDateString() ? CLOCK.format(date) : DAY.format(date);
}

export function clock(date) {
  return CLOCK.format(date);
}

/** "a, b and 3 more". */
export function names(list, most = 3) {
  if (list.length === 0) {
    return "";
  }
  const shown = list.length <= most + 1 ? list : [...list.slice(0, most), `${WHOLE.format(list.length - most)} more`];
  return shown.length === 1 ? shown[0] : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}

export function plural(count, one, many = `${one}s`) {
  return `${WHOLE.format(count)} ${count === 1 ? one : many}`;
}
