// Which of the dialogs that several features can open are shown.

export class Dialogs {
  sandboxOpen = $state(false);
  addonsOpen = $state(false);
  kubeadmOpen = $state(false);
  racksOpen = $state(false);
  shareOpen = $state(false);
  /** A sandbox file awaiting confirmation. */
  offeredFile = $state.raw<Blob | undefined>();
}
