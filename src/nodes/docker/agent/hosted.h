// The agent's subcommands for hosted containers, which hosted.c and consume.c document.
#pragma once

// As in src/nodes/v86/containers/hosted-images.ts.
#define PLACEHOLDER "/usr/local/bin/hosted-program"

_Noreturn void hold_place(void);
int exit_placeholder(char **argv);
int send_signal(char **argv);
int copy_to_log(char **argv);
int read_in_container(char **argv);
int write_in_container(char **argv);
int consume_in(char **argv);
