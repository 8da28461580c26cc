// Separates the suggested commands that change the cluster from those that only inspect it.

const inspections = [
  // The user makes the change.
  /^kubectl edit /,
  /^ssh \S+$/,
  /^kubectl (?:get|describe|logs|top|events|explain|api-resources|config view|auth (?:can-i|whoami)|rollout (?:status|history))\b(?!.*\| kubectl )/,
  /^kubectl (?:exec|debug) .* -- (?:cat|ls|netstat|nslookup) /,
  /^kubectl set env .* --list$/,
  /^ssh \S+ (?:ls|cat|journalctl|crictl (?:logs|ps)) /,
  /^docker images\b/,
  /^(?:helm|addons) (?:get|history|list|status)\b/,
];

/** A command that is not known to only inspect counts as fixing. */
export const isFixing = (command: string): boolean =>
  /^(?:kubectl|ssh|helm|docker|addons) \S/.test(command) && !inspections.some((each) => each.test(command));
