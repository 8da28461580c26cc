// The schemas of ReferenceGrant and BackendTLSPolicy.

import { schema as s } from '../../shared/crd.ts';
import {
  apiGroup,
  conditions,
  controller,
  distinctSections,
  dnsName,
  hostname,
  kind,
  list,
  localReference,
  namespace,
  nonEmpty,
  objectName,
  options,
  parentRef,
  type Rule,
  subdomain,
  text,
} from './common.ts';

export const referenceGrantSchema = s.object(
  {
    'spec!': s.object(
      {
        'from!': nonEmpty(
          list(
            16,
            s.object({ 'group!': apiGroup, 'kind!': kind, 'namespace!': namespace }),
            'The kinds and namespaces that are trusted.',
          ),
        ),
        'to!': nonEmpty(
          list(
            16,
            s.object({ 'group!': apiGroup, 'kind!': kind, name: objectName }),
            'What they may refer to in this namespace. Without a name, all objects of the kind.',
          ),
        ),
      },
      'The references that are allowed.',
    ),
  },
  'Allows objects in other namespaces to refer to objects in its own namespace.',
);

const subjectAltName = s.object(
  { 'type!': s.enum(['Hostname', 'URI']), hostname: hostname(), uri: text(253, undefined, '^[^:/?#]+://') },
  {
    rules: ['Hostname', 'URI'].flatMap((type): Rule[] => [
      [
        `self.type != '${type}' || has(self.${type.toLowerCase()})`,
        `SubjectAltName element must contain ${type}, if Type is set to ${type}`,
      ],
      [
        `self.type == '${type}' || !has(self.${type.toLowerCase()})`,
        `SubjectAltName element must not contain ${type}, if Type is not set to ${type}`,
      ],
    ]),
  },
);

const hasCaRefs = 'has(self.caCertificateRefs) && size(self.caCertificateRefs) > 0';
const validation = s.object(
  {
    'hostname!': dnsName('The server name to request and verify.'),
    caCertificateRefs: list(8, s.object(localReference), 'The trusted CA certificates.'),
    wellKnownCACertificates: text(
      253,
      'A predefined set of CA certificates, such as System.',
      `^(System|(${subdomain}/([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]))$`,
    ),
    subjectAltNames: list(5, subjectAltName, 'The certificate must contain one of these names.'),
  },
  {
    description: "How the backend's certificate is verified.",
    rules: [
      [
        `!(${hasCaRefs}) || !has(self.wellKnownCACertificates)`,
        'must not contain both CACertificateRefs and WellKnownCACertificates',
      ],
      [
        `${hasCaRefs} || has(self.wellKnownCACertificates)`,
        'must specify either CACertificateRefs or WellKnownCACertificates',
      ],
    ],
  },
);

export const backendTlsPolicySchema = s.object(
  {
    'spec!': s.object({
      'targetRefs!': nonEmpty(
        list(
          16,
          s.object({ ...localReference, sectionName: dnsName('The name of a port.') }),
          'The Services that it applies to.',
          distinctSections('target'),
        ),
      ),
      'validation!': validation,
      options: options('TLS settings that are specific to the implementation.'),
    }),
    status: s.object({
      'ancestors!': list(
        16,
        s.object({ 'ancestorRef!': parentRef, 'controllerName!': controller, 'conditions!': nonEmpty(conditions) }),
        'One entry for each affected Gateway.',
      ),
    }),
  },
  'Makes Gateways connect to a Service over TLS.',
);
