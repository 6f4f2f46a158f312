# shellcheck shell=bash disable=SC2034,SC2154
# Redis.

variables=SEKALI_REDIS_URL
usage='SEKALI_REDIS_URL      redis://:password@host:port/0'
packages=redis-server
optional=yes

server_values() { values=("redis://:$password@127.0.0.1:$port/0"); }

server_locate() { find_programs redis-server; }

server_run() { launch redis "$bin/redis-server" --bind 127.0.0.1 --port "$port" --requirepass "$password" --dir "$dir"; }

server_ready() { greets "$port" '-NOAUTH*' 'PING\r\n'; }
