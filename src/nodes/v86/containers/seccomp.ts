// Seccomp profiles. Unlike in other runtimes, RuntimeDefault is a deny list: it blocks system calls that affect the
// whole machine. A Localhost profile is a file on the node in the OCI runtime spec's format.
// Invariant: granting a capability allows the system calls that it governs.

import type { Json } from '../../../base/env/env.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { containerCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import { type ContainerConfig, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';

const maxSeccompProfileBytes = 2 ** 20;
const refused = 'SCMP_ACT_ERRNO';
const EPERM = 1;
const ENOSYS = 38;
const clone = 120;
const clone3 = 435;

/** System calls and their i386 numbers, by the capability that allows them; '': none does. */
const guarded: Readonly<Record<string, Record<string, number>>> = {
  '': {
    add_key: 286,
    get_kernel_syms: 130,
    keyctl: 288,
    kexec_load: 283,
    nfsservctl: 169,
    query_module: 167,
    request_key: 287,
    swapoff: 115,
    swapon: 87,
    uselib: 86,
    userfaultfd: 374,
    ustat: 62,
    vm86: 166,
    vm86old: 113,
    _sysctl: 149,
    create_module: 127,
  },
  CAP_SYS_ADMIN: {
    bpf: 357,
    fanotify_init: 338,
    fsconfig: 431,
    fsmount: 432,
    fsopen: 430,
    fspick: 433,
    lookup_dcookie: 253,
    mount: 21,
    mount_setattr: 442,
    move_mount: 429,
    open_tree: 428,
    perf_event_open: 336,
    pivot_root: 217,
    quotactl: 131,
    quotactl_fd: 443,
    setns: 346,
    umount: 22,
    umount2: 52,
    unshare: 310,
  },
  CAP_SYS_MODULE: { delete_module: 129, finit_module: 350, init_module: 128 },
  CAP_SYS_BOOT: { reboot: 88 },
  CAP_SYS_PACCT: { acct: 51 },
  CAP_SYS_TIME: { clock_settime: 264, clock_settime64: 404, settimeofday: 79, stime: 25 },
  CAP_SYS_RAWIO: { ioperm: 101, iopl: 110 },
  CAP_SYS_PTRACE: { kcmp: 349, process_madvise: 440, process_vm_readv: 347, process_vm_writev: 348 },
  CAP_DAC_READ_SEARCH: { open_by_handle_at: 342 },
  CAP_SYS_NICE: { mbind: 274, migrate_pages: 294, move_pages: 317, set_mempolicy: 276 },
  CAP_SYSLOG: { syslog: 103 },
};

/** Flags of clone that make namespaces: mount, cgroup, UTS, IPC, user, process, network. */
const namespaces = [0x00020000, 0x02000000, 0x04000000, 0x08000000, 0x10000000, 0x20000000, 0x40000000];

const deniedCalls = (capabilities: readonly string[]) =>
  Object.entries(guarded).flatMap(([capability, calls]) =>
    capabilities.includes(capability) ? [] : Object.entries(calls),
  );

/** `capabilities`: the container's, with CAP_. */
export function defaultSeccomp(capabilities: readonly string[]): Json {
  const names = deniedCalls(capabilities).map(([name]) => name);
  const withoutNamespaces = capabilities.includes('CAP_SYS_ADMIN')
    ? []
    : [
        ...namespaces.map((flag) => ({
          names: ['clone'],
          action: refused,
          errnoRet: EPERM,
          args: [{ index: 0, value: flag, valueTwo: flag, op: 'SCMP_CMP_MASKED_EQ' }],
        })),
        // seccomp cannot inspect clone3's flags, which are in memory. ENOSYS makes programs fall back to clone.
        { names: ['clone3'], action: refused, errnoRet: ENOSYS },
      ];
  return {
    defaultAction: 'SCMP_ACT_ALLOW',
    architectures: ['SCMP_ARCH_X86'],
    syscalls: [{ names, action: refused, errnoRet: EPERM }, ...withoutNamespaces],
  };
}

/** The default profile as the agent's rules, "NUMBER ERRNO FLAGS". Undefined for any other profile. */
export function denyRules(profile: Json, capabilities: readonly string[]): string[] | undefined {
  if (JSON.stringify(profile) !== JSON.stringify(defaultSeccomp(capabilities))) return undefined;
  const rules = deniedCalls(capabilities).map(([, number]) => `${number} ${EPERM} 0`);
  if (capabilities.includes('CAP_SYS_ADMIN')) return rules;
  return [`${clone} ${EPERM} ${namespaces.reduce((all, flag) => all | flag)}`, `${clone3} ${ENOSYS} 0`, ...rules];
}

/** The container's seccomp profile. Rejects if a Localhost profile is missing or invalid. */
export async function seccompOf(
  agent: Agent,
  { securityContext: security }: ContainerConfig,
): Promise<Json | undefined> {
  const { seccomp, privileged } = security;
  if (!seccomp || privileged) return undefined;
  if (seccomp.type === 'RuntimeDefault')
    return defaultSeccomp(
      containerCapabilities(security.addCapabilities, security.dropCapabilities, privileged).map(
        (name) => `CAP_${name}`,
      ),
    );
  const [profile] = await agent.read([seccomp.path], maxSeccompProfileBytes);
  const refuse = (why: string) =>
    new RuntimeError(
      'Internal',
      `failed to create containerd container: failed to generate seccomp spec opts: cannot load seccomp profile "${seccomp.path}": ${why}`,
    );
  if (!profile) throw refuse(`open ${seccomp.path}: no such file or directory`);
  try {
    return JSON.parse(new TextDecoder().decode(profile)) as Json;
  } catch (error) {
    throw refuse(`decoding seccomp profile failed: ${messageOf(error)}`);
  }
}
