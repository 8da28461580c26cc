// Formats objects in error messages. Upstream prints its internal types, with Go's field names and order, including
// empty fields (pkg/apis/core/types.go).

interface Field {
  readonly json: string;
  /** The zero value, printed if the field is absent. */
  readonly empty: unknown;
  readonly shape?: Shape;
}
type Shape = Readonly<Record<string, Field>>;

const text = (json: string): Field => ({ json, empty: '' });
const pointer = (json: string, shape?: Shape): Field => ({ json, empty: null, ...(shape && { shape }) });

const seccompProfile: Shape = { Type: text('type'), LocalhostProfile: pointer('localhostProfile') };
const windowsOptions: Shape = {
  GMSACredentialSpecName: pointer('gmsaCredentialSpecName'),
  GMSACredentialSpec: pointer('gmsaCredentialSpec'),
  RunAsUserName: pointer('runAsUserName'),
  HostProcess: pointer('hostProcess'),
};
const requirement: Shape = { Key: text('key'), Operator: text('operator'), Values: pointer('values') };

const shapes = {
  SeccompProfile: seccompProfile,
  SecurityContext: {
    Capabilities: pointer('capabilities', { Add: pointer('add'), Drop: pointer('drop') }),
    Privileged: pointer('privileged'),
    SELinuxOptions: pointer('seLinuxOptions', {
      User: text('user'),
      Role: text('role'),
      Type: text('type'),
      Level: text('level'),
    }),
    WindowsOptions: pointer('windowsOptions', windowsOptions),
    RunAsUser: pointer('runAsUser'),
    RunAsGroup: pointer('runAsGroup'),
    RunAsNonRoot: pointer('runAsNonRoot'),
    ReadOnlyRootFilesystem: pointer('readOnlyRootFilesystem'),
    AllowPrivilegeEscalation: pointer('allowPrivilegeEscalation'),
    ProcMount: pointer('procMount'),
    SeccompProfile: pointer('seccompProfile', seccompProfile),
    AppArmorProfile: pointer('appArmorProfile', seccompProfile),
  },
  PodResourceClaim: {
    Name: text('name'),
    ResourceClaimName: pointer('resourceClaimName'),
    ResourceClaimTemplateName: pointer('resourceClaimTemplateName'),
  },
  ClusterTrustBundleProjection: {
    Name: pointer('name'),
    SignerName: pointer('signerName'),
    LabelSelector: pointer('labelSelector'),
    Optional: pointer('optional'),
    Path: text('path'),
  },
  NodeSelectorTerm: {
    MatchExpressions: pointer('matchExpressions', requirement),
    MatchFields: pointer('matchFields', requirement),
  },
  IP: { IP: text('ip') },
} satisfies Record<string, Shape>;

/** Formats an object, or each item of a list, as the internal type `name`. */
export function goValue(name: keyof typeof shapes, value: object): unknown {
  return print(shapes[name], value);
}

function print(shape: Shape, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => print(shape, each));
  const out: Record<string, unknown> = {};
  for (const [name, { json, empty, shape: inner }] of Object.entries(shape)) {
    const fieldValue = (value as Record<string, unknown>)[json];
    if (fieldValue === undefined) out[name] = empty;
    else out[name] = inner ? print(inner, fieldValue) : fieldValue;
  }
  return out;
}
