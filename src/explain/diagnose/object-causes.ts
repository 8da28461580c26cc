// Causes in the life of any object, and of volumes.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import { code, formatList, namespaceFlag, type ObjectKey, sentence } from '../explanation.ts';

const removeFinalizers = 'If the responsible controller no longer runs, remove the finalizers yourself.';

export const objectCauses = defineCauses({
  finalizerBlocksDeletion({
    object: { kind, name, namespace },
    finalizers,
  }: {
    object: ObjectKey;
    finalizers: string[];
  }) {
    const target = `${kind.toLowerCase()} ${shellQuote(name)}${namespace ? namespaceFlag(namespace) : ''}`;
    const names = formatList(finalizers.map(code));
    const blocking = finalizers.length === 1 ? `finalizer ${names} is` : `finalizers ${names} are`;
    return {
      text: `It is Terminating: its deletion is blocked until the ${blocking} removed. A finalizer has no timeout.`,
      advice: {
        text: removeFinalizers,
        command: `kubectl patch ${target} --type=merge -p '{"metadata":{"finalizers":null}}'`,
        outsidePod: true,
      },
    };
  },
  namespaceHoldsFinalizers: ({ message }: { message: string }) => ({
    text: sentence(message),
    advice: removeFinalizers,
  }),
  volumeReleased: ({ claim, policy }: { claim: string | undefined; policy: string | undefined }) => ({
    text: `It is Released: its PVC \`${claim}\` was deleted, and its reclaim policy is ${policy}. No other PVC can bind to it while it has a claimRef.`,
    advice: 'Delete the volume, or remove its claimRef to make it Available.',
  }),
});
