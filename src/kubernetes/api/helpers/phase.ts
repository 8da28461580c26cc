import type { Pod } from '../generated/types.ts';

/** Whether the pod is in a terminal phase, so its containers will not restart. */
export const isPodTerminal = ({ status }: Pod): boolean => status?.phase === 'Succeeded' || status?.phase === 'Failed';
