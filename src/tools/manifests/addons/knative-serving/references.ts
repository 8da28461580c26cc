// The references of Knative Serving's kinds.

import type { Field } from '../../rules/field.ts';
import { byObject, namesAt, type Rules } from '../../rules/reference.ts';

const group = 'serving.knative.dev';
const pods = { podTemplate: 'spec.template', addedLabels: /^serving\.knative\.dev\// };

const traffic = (root: Field) => [
  ...namesAt(root, 'spec.traffic.revisionName', `Revision.${group}`),
  ...namesAt(root, 'spec.traffic.configurationName', `Configuration.${group}`),
];

/** The named Revision, or the first generated one. */
const revision = (root: Field) =>
  root.get('spec.template.metadata.name').text
    ? namesAt(root, 'spec.template.metadata.name', `Revision.${group}`)
    : namesAt(root, 'metadata.name', `Revision.${group}`, { name: `${root.get('metadata.name').text}-00001` });

export const knativeServingRules: Rules = {
  [`Service.${group}`]: {
    ...pods,
    references: traffic,
    implies: (root) => [
      ...revision(root),
      ...['Service', `Route.${group}`, `Configuration.${group}`].flatMap((kind) =>
        namesAt(root, 'metadata.name', kind),
      ),
    ],
  },
  [`Configuration.${group}`]: { ...pods, implies: revision },
  [`Route.${group}`]: { references: traffic },
  [`DomainMapping.${group}`]: {
    references: (root) => [
      ...root.all('spec.ref').map((ref) => byObject(ref, `Service.${group}`)),
      ...namesAt(root, 'spec.tls.secretName', 'Secret'),
    ],
  },
};
