import { randomNameSuffix } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { learnerSettings } from '../../../cluster/storage/index.ts';

/** The learner's ID, which distinguishes students with the same name. It is not a secret. */
export function studentId(): string {
  const stored = learnerSettings.get('student-id');
  const id = stored ?? randomNameSuffix(systemRandom);
  if (!stored) learnerSettings.set('student-id', id);
  return id;
}
