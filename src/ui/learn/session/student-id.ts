import { learnerSettings } from '../../../cluster/storage/index.ts';
import { randomNameSuffix } from '../../../env/random.ts';
import { systemRandom } from '../../../env/system-random.ts';

/** The learner's ID, which distinguishes students with the same name. It is not a secret. */
export function studentId(): string {
  const stored = learnerSettings.get('student-id');
  const id = stored ?? randomNameSuffix(systemRandom);
  if (!stored) learnerSettings.set('student-id', id);
  return id;
}
