// The exams: their domains, with the weights of the CNCF's public curricula, and their clusters.

export const examNames = ['ckad', 'cka'] as const;
export type ExamName = (typeof examNames)[number];

interface Curriculum {
  title: string;
  /** A value of `cluster` in a lesson's front matter. */
  cluster: 'default' | 'kubeadm';
  workers: [string, string];
  /** Weights are in percent. */
  domains: Record<string, { title: string; weight: number }>;
}

export const curricula: Record<ExamName, Curriculum> = {
  ckad: {
    title: 'CKAD',
    cluster: 'default',
    workers: ['node-1', 'node-2'],
    domains: {
      design: { title: 'Application Design and Build', weight: 20 },
      deployment: { title: 'Application Deployment', weight: 20 },
      observability: { title: 'Application Observability and Maintenance', weight: 15 },
      environment: { title: 'Application Environment, Configuration and Security', weight: 25 },
      networking: { title: 'Services and Networking', weight: 20 },
    },
  },
  cka: {
    title: 'CKA',
    cluster: 'kubeadm',
    workers: ['node01', 'node02'],
    domains: {
      architecture: { title: 'Cluster Architecture, Installation and Configuration', weight: 25 },
      workloads: { title: 'Workloads and Scheduling', weight: 15 },
      networking: { title: 'Services and Networking', weight: 20 },
      storage: { title: 'Storage', weight: 10 },
      troubleshooting: { title: 'Troubleshooting', weight: 30 },
    },
  },
};

export const isExamName = (name: string): name is ExamName => examNames.some((each) => each === name);

/** The score needed to pass, in percent. */
export const passMark = 66;
