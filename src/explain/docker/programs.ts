// A program that a health check or `docker exec` did not find in a container.

import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { fileCauses } from '../diagnose/containers/file-causes.ts';
import { argvCauses, processCauses } from '../diagnose/containers/process-causes.ts';
import type { FieldObservation } from '../observation.ts';
import { shownIn } from './records.ts';

export function programFault(container: ContainerRecord, word: string, field: FieldObservation): Cause {
  const details = { ...shownIn(container, field), image: container.options.image, word };
  if (/\s/.test(word)) return argvCauses.commandIsOneWord(details);
  if (word.includes('/')) return processCauses.commandPathMissing(details);
  return fileCauses.programNotOnPath({ ...details, program: word });
}
