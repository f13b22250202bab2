#!/usr/bin/perl
# Works while it holds a permit, until its stdin ends. The arguments are those of `kondctl semaphore hold`:
#
#     perl hold.pl --wait api-quota
#
# docs/sdk/any-language.md explains it, and docs/stdio.md has the events.
use v5.36;
use IO::Select;
use IPC::Open2;
use JSON::PP;
use Time::HiRes qw(clock_gettime CLOCK_BOOTTIME time);

my $pid = open2(my $events, my $commands, qw(kondctl semaphore hold --stdio), "--parent-pid=$$", @ARGV);
my ($unread, $token, $stop_at, $is_over) = ('', undef, 0, 0);

sub handle ($event) {
    my $what = $event->{event};
    $token   = $event->{tokenString} if $what eq 'granted';
    $stop_at = $event->{stopAt}      if $what eq 'granted' || $what eq 'renewed';
    $is_over = 1                     if $what eq 'revoking' || $what eq 'lost';
}

# Handles all events that are there, and waits this long for the first one (undef: no limit). True if there was any.
sub receive ($seconds) {
    my $bytes = 0;
    while (IO::Select->new($events)->can_read($bytes ? 0 : $seconds)) {
        $bytes = sysread $events, $unread, 4096, length $unread;
        if (!$bytes) { $is_over = 1; last }    # kondctl has exited
        handle(decode_json $1) while $unread =~ s/^(.*)\n//;
    }
    return $bytes;
}

# By our own clock, because kondctl may be frozen. If the pipe was full, the newest renewal comes a moment later.
sub is_held () {
    receive(0.2) if receive(0) && clock_gettime(CLOCK_BOOTTIME) >= $stop_at;
    return !$is_over && clock_gettime(CLOCK_BOOTTIME) < $stop_at;
}

# Your work, in short pieces. False if the permit was lost.
sub work () {
    STDOUT->autoflush;
    while (1) {
        my $now = time;
        return 0 unless is_held();
        say "$now $token";    # pass the token to what you protect
        return is_held() if IO::Select->new(\*STDIN)->can_read(0.05) && !sysread STDIN, my $ignored, 4096;
    }
}

receive(undef) until defined $token || $is_over;
my $was_lost = defined $token && !work();

close $commands;    # only now kondctl releases the permit
1 while receive(undef);
waitpid $pid, 0;
exit($was_lost ? 125 : $? & 127 ? 1 : $? >> 8);
