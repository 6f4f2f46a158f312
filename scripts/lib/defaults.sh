# shellcheck shell=bash disable=SC2034,SC2154
# What a file in scripts/servers defines, with the defaults. To add a server, add NN-NAME.sh there (NN orders the lists) and,
# for Docker, a service NAME to compose.yaml. The file is read often, so its top level must start no program.
#
# Its functions can use $password, its ports, $dir (the data folder), $log, $bin (the folder of its programs) and $account.
# Every server defines:
#
#   server_values   sets the array $values: one value for each name in $variables
#   server_locate   sets $bin with find_programs, or fails if the server is not installed
#   server_run      starts the server on its data, with launch
#   server_ready    reports whether process $pid takes connections. It is polled, so it should start no program
#
# For a server from Maven artifacts, maven_server of java.sh defines server_locate and server_run.
unset -f server_values server_locate server_run server_ready

variables=''            # what env exports. If the user sets the first, the server is given
usage=''                # their lines in the help
packages=''             # Debian's names
port_names=port         # each ends in "port". compose.yaml gets tls_port as SEKALI_NAME_TLS_PORT
system_account=$service # what root runs the server as
stop_signal=TERM
optional=''             # if set, the server starts only when it is named
late=''                 # if set, it starts after the others, and after server_before_up
ctl_program=''          # what the verb ctl runs, on the first server that has one

server_before_up() { :; } # may set SEKALI_SERVICES_VIA for this server

# On this machine:
server_environment() { :; } # adds to $vars, the environment of its programs
server_configure() { :; }   # writes files into the empty $dir
server_initialize() { :; }  # creates the data, once $dir belongs to $account
server_demand_certificates() { false; } # changes the files of server_configure; $dir has ca.pem, server.pem and server.key
server_before_kill() { :; }
server_after_end() { :; }
server_before_down() { :; }

# With Docker:
server_compose_env() { :; } # prints further NAME=value lines for compose.yaml
server_container_ready() { :; }
