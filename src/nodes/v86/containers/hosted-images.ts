// Decides whether a command line means the hosted program of an image.

import { hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import { executableName } from '../../../kubernetes/cri/hosted-exec.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';

/** The entrypoint of the images in images/containers/hosted. It only sleeps. */
export const placeholder = '/usr/local/bin/hosted-program';

/** Whether the command calls the program by its name, as in `/usr/bin/fortio load`. */
export const namesHostedProgram = (command: readonly string[], image: ImageConfig): boolean =>
  image.Entrypoint?.[0] === placeholder && executableName(command) === image.Labels?.[hostedContainerLabel];
