// The agent's subcommand for the self-test, which self-test.c documents.
#pragma once

int self_test(char **argv);
