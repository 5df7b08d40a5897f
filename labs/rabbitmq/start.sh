# Erlang searches about 90 directories for each module that it loads. Listing the busiest ones first shortens the start.
code_path=$(echo /usr/lib/rabbitmq/lib/*/plugins/{rabbit,rabbit_common,ra}-*/ebin /usr/lib/erlang/lib/{stdlib,kernel,compiler,ssl,mnesia}-*/ebin)

# One scheduler, no busy waiting and no I/O polling in the scheduler save CPU time, which makes runs faster.
export ERL_FLAGS="-setcookie lab +S 1 +sbwt none +sbwtdcpu none +sbwtdio none +IOs false -pa $code_path"
exec /usr/lib/rabbitmq/bin/rabbitmq-server
