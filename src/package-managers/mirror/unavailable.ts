// What pip, npm and apt-get print for a package that they cannot get without its registry.

/** Ends a sentence such as "Go online, or ...". */
export const addToCourse = `have the course's author list it under "packages" in course.yaml`;

/** `what` is a package's name, with or without a version. */
export const unavailableNote = (what: string): string =>
  `${what} is not bundled, cached or among the course's packages, and the registry is unreachable: try again with access to it, or ${addToCourse}`;
