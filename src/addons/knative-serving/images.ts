// The images of the components. They are named after upstream's, and run Drydock's own programs.

export const version = '1.23.0';

const releases = 'gcr.io/knative-releases/knative.dev';

export const repositories = {
  controller: `${releases}/serving/cmd/controller`,
  webhook: `${releases}/serving/cmd/webhook`,
  autoscaler: `${releases}/serving/cmd/autoscaler`,
  activator: `${releases}/serving/cmd/activator`,
  queue: `${releases}/serving/cmd/queue`,
  kourier: `${releases}/net-kourier/cmd/kourier`,
  gateway: `${releases}/net-kourier/cmd/gateway`,
};

export const imageOf = (component: keyof typeof repositories) => `${repositories[component]}:v${version}`;
