// Explains why a Python program's output is missing from its log. `kubectl logs` prints the same as a hint.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { describeBuffering, unbufferAdvice } from '../../../kubernetes/cri/buffered-python.ts';
import type { BufferedPython } from '../../../kubernetes/cri/inspection.ts';
import { type Cause, defineCauses } from '../../causes/cause.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { logged } from '../../observation.ts';
import { outsidePod } from '../containers/wording.ts';

/** `container` is set if the pod has several. */
type Buffering = BufferedPython & { container: string | undefined };

const describe = (buffering: Buffering) =>
  `${buffering.container ? `In the container \`${buffering.container}\`, ` : ''}${describeBuffering(buffering)}`;

const outputCauses = defineCauses({
  pythonBuffersOutput: (buffering: Buffering) => ({ text: describe(buffering), advice: outsidePod(unbufferAdvice) }),
});

/** A server may have had nothing to print, so for one this is a fact and not a warning. */
export async function bufferedOutput(reader: ClusterReader, pod: Pod): Promise<Cause | string | undefined> {
  const { containers = [], listeners = [] } = (await reader.inspect(pod)) ?? {};
  const { name, bufferedPython } = containers.find((each) => each.bufferedPython) ?? {};
  if (!bufferedPython) return undefined;
  const buffering = { ...bufferedPython, container: containers.length > 1 ? name : undefined };
  const isServer = listeners.some(({ protocol }) => protocol === 'TCP');
  const isWarning = bufferedPython.isLogEmpty && bufferedPython.print && !isServer;
  if (!isWarning) return `${describe(buffering)} ${unbufferAdvice}`;
  return outputCauses.pythonBuffersOutput({ ...buffering, evidence: [logged(pod, name, [])] });
}
