// Remembers the Dockerfiles of the latest builds until the page is reloaded, for the report of `why`.

import { setNewest } from '../../base/lib/set-newest.ts';

const maxBuilds = 20;

export interface BuildInputs {
  text: string;
  /** The absolute path of the build context, if that is a folder of the terminal. */
  directory: string | undefined;
  /** The lists of dependencies that it copies, relative to `directory`. */
  dependencyFiles: string[];
}

/** By image ID. */
const dockerfiles = new Map<string, BuildInputs>();

export const rememberDockerfile = (imageId: string, inputs: BuildInputs): void =>
  setNewest(dockerfiles, imageId, inputs, maxBuilds);

export const dockerfileOf = (imageId: string): BuildInputs | undefined => dockerfiles.get(imageId);
