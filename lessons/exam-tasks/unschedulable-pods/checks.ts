import { scheduledOnlyOn } from '../../_helpers/control-plane.ts';
import { criterion, must, requestsOf, sameQuantity, templateOf } from '../../_helpers/criteria.ts';

const fixed = (key: string) =>
  criterion(async (look, { [key]: name, node1 }) => {
    const { containers } = (await templateOf(look, name)).pod;
    const [requests, other] = containers.map(requestsOf).filter(({ cpu, memory }) => cpu || memory);
    must(!other, `More than one container of ${name} requests resources, and a pod requests their sum.`);
    sameQuantity('The CPU request', requests?.cpu, '10m');
    sameQuantity('The memory request', requests?.memory, '16Mi');
    await scheduledOnlyOn(look, name, 1, node1, 'ssd');
  });

export const checks = { first: fixed('names.first'), second: fixed('names.second') };
