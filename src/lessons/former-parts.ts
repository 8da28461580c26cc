// The titles that the parts of the course were first released with.

const currentParts = new Map([
  ['Control loops', 'Fundamentals'],
  ['Containers', 'Pods and containers'],
  ['Network', 'Networking'],
  ['State', 'Configuration and storage'],
  ['Placement and health', 'Scheduling and reliability'],
  ['How it is built', 'Distributed systems'],
  ['Practice', 'Troubleshooting'],
]);

/** Teachers' lessons may name a part of the course as it was first released. */
export const currentPart = (part: string): string => currentParts.get(part) ?? part;
