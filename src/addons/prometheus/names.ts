export const version = '2.53.3';
export const namespace = 'monitoring';

/** The name of the Deployment, its Service, its ConfigMap and its PersistentVolumeClaim. */
export const name = 'prometheus';
export const reloaderContainer = 'config-reloader';
