// Advice for the engine's errors that the user can fix. The API has no error codes, so they are known by their text.

export const fullDiskRemedy =
  'free some space, for example with "docker system prune", or raise the disk limit in Docker Desktop';

const remedies: readonly (readonly [RegExp, string])[] = [
  [/no space left on device/i, `the Docker engine's disk is full: ${fullDiskRemedy}`],
  [
    /Pool overlaps with other one/,
    'another Docker network uses this subnet: find it with "docker network ls" and "docker network inspect", and remove it',
  ],
  // Docker 28 keeps the bridge of a network that it failed to store, as on a full disk, but does not list it.
  // Its route outlives dockerd, and would take the traffic of the next network.
  [
    /networks have overlapping IPv4/,
    "the Docker engine still holds this subnet for a failed network: restart Docker Desktop, or the engine's computer",
  ],
];

/** Puts the cause and its remedy before the engine's message, if they are known. */
export function withRemedy(message: string): string {
  const remedy = remedies.find(([pattern]) => pattern.test(message))?.[1];
  return remedy ? `${remedy} (${message})` : message;
}
