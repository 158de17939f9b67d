<?php
// Symfony Messenger as the framework sets it up: a worker that polls, three retries, and a transport for failed jobs.
// A "failing" job fails until the file "mended" exists. With the option `quorum` it declares quorum queues.
require 'Symfony/Component/EventDispatcher/autoload.php';
require 'Symfony/Component/Messenger/autoload.php';
require 'Symfony/Component/Messenger/Bridge/Amqp/autoload.php';
require 'Symfony/Contracts/Service/autoload.php';

use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger as M;

$settings = json_decode(getenv('APPLICATION'));

final class Job
{
    public function __construct(public string $name) {}
}

final class Services implements Psr\Container\ContainerInterface
{
    use Symfony\Contracts\Service\ServiceLocatorTrait;
}

function note(string $event, string $name): void
{
    file_put_contents($GLOBALS['settings']->ledger, "$event $name\n", FILE_APPEND);
}

function transport(string $name): M\Transport\TransportInterface
{
    $s = $GLOBALS['settings'];
    $queues = empty($s->quorum) ? [] : ['queues' => [$name => ['arguments' => ['x-queue-type' => 'quorum']]]];
    return (new M\Bridge\Amqp\Transport\AmqpTransportFactory())->createTransport(
        "amqp://$s->user:$s->password@$s->host:$s->port/$s->vhost/$name", ['confirm_timeout' => 60] + $queues,
        new M\Transport\Serialization\PhpSerializer());
}

function handle(Job $job): void
{
    $is_first = !file_exists($job->name) && touch($job->name);
    if ((str_starts_with($job->name, 'retrying') && $is_first) || (str_starts_with($job->name, 'failing') && !file_exists('mended'))) {
        throw new RuntimeException('not now');
    }
    note('finished', $job->name);
}

$messages = transport('messages');
$senders = new Services(['messages' => fn () => $messages]);
$bus = new M\MessageBus([
    new M\Middleware\RejectRedeliveredMessageMiddleware(),
    new M\Middleware\SendMessageMiddleware(new M\Transport\Sender\SendersLocator([Job::class => ['messages']], $senders)),
    new M\Middleware\HandleMessageMiddleware(new M\Handler\HandlersLocator([Job::class => [handle(...)]])),
]);
$messages->setup();

if ($argv[1] === 'producer') {
    note('ready', 'producer');
    while ($name = trim((string) fgets(STDIN))) {
        $bus->dispatch(new Job($name), str_starts_with($name, 'delayed') ? [new M\Stamp\DelayStamp(3000)] : []);
        note('accepted', $name);
    }
    exit;
}

$events = new EventDispatcher();
$events->addSubscriber(new M\EventListener\SendFailedMessageForRetryListener(
    $senders, new Services(['messages' => fn () => new M\Retry\MultiplierRetryStrategy(3, 1000, 1)])));
$events->addSubscriber(new M\EventListener\SendFailedMessageToFailureTransportListener(
    new Services(['messages' => fn () => transport('failed')])));
$worker = new M\Worker(['messages' => $messages], $bus, $events);
pcntl_signal(SIGTERM, fn () => $worker->stop());
pcntl_async_signals(true);
note('ready', 'worker');
$worker->run();
