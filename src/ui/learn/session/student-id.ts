import { randomNameSuffix } from '../../../env/random.ts';
import { systemRandom } from '../../../env/system-random.ts';
import { readStored, writeStored } from '../../state/local-storage.ts';

const generated = randomNameSuffix(systemRandom);

/** This browser's ID, which distinguishes students with the same name. It is not a secret. */
export function studentId(): string {
  const id = readStored('student-id', generated);
  if (id === generated) writeStored('student-id', id);
  return id;
}
